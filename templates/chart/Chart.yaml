apiVersion: v2
name: ingressctl
description: Traffic-routing controller for KServe InferenceServices
type: application
version: 0.15.0
appVersion: 0.15.0
kubeVersion: ">=1.30.0-0"
keywords: [kserve, knative, inference, gateway, routing]
