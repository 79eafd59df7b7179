// Command port_forwarder serves the kubelet's port forwarding, which the simulated kubelet lacks.
//
// Usage: port_forwarder ADDRESS CERTIFICATE KEY POD=IP...
//
// A real kubelet relays each stream to the container runtime, so this one is a little faster.
package main

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"k8s.io/cri-streaming/pkg/streaming/portforward"
)

// podAddresses maps the name of each pod to its IP address.
type podAddresses map[string]string

func (pods podAddresses) PortForward(_ context.Context, name string, _ string, port int32, stream io.ReadWriteCloser) error {
	defer stream.Close()
	connection, err := net.Dial("tcp", net.JoinHostPort(pods[name], strconv.Itoa(int(port))))
	if err != nil {
		return err
	}
	go func() {
		defer connection.Close()
		io.Copy(connection, stream)
	}()
	io.Copy(stream, connection)
	return nil
}

func main() {
	pods := podAddresses{}
	for _, argument := range os.Args[4:] {
		name, address, _ := strings.Cut(argument, "=")
		pods[name] = address
	}
	http.HandleFunc("/portForward/{namespace}/{pod}", func(w http.ResponseWriter, r *http.Request) {
		portforward.ServePortForward(w, r, pods, r.PathValue("pod"), "", &portforward.V4Options{},
			time.Hour, time.Minute, portforward.SupportedProtocols)
	})
	log.Fatal(http.ListenAndServeTLS(os.Args[1], os.Args[2], os.Args[3], nil))
}
