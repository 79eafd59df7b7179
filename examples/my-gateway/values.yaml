providers: [my_gateway]
provider: my_gateway
pluginProviders:
  my_gateway:
    kinds:
      - {group: gateway.example.org, kind: Mapping}
      - {group: "", kind: Service}
