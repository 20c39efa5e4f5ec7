package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
)

// What a program can tell errors apart by: the error that the broker sent, or that of the connection.
func cause(err error) string {
	var broker *kerr.Error
	if errors.As(err, &broker) {
		return broker.Message
	}
	var code sarama.KError
	if errors.As(err, &code) {
		return fmt.Sprintf("error %d", int16(code))
	}
	var certificate *tls.CertificateVerificationError
	if errors.As(err, &certificate) {
		return "CertificateVerificationError"
	}
	var network *net.OpError // a TLS alert, of which TLS 1.3 has more than 1.2
	if errors.As(err, &network) && network.Op == "remote error" {
		return network.Op
	}
	// Sarama has no type for it.
	if refused := "SASL Authentication failed"; strings.Contains(err.Error(), refused) {
		return refused
	}
	return err.Error()
}
