// Logins of the clients in Go: tries the cases of a file side by side and prints a line for each.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"
)

const (
	topic  = "records"
	atOnce = 6
	limit  = 10 * time.Second
)

type login struct{ name, bootstrap, protocol, mechanism, user, password, authority, certificate string }

// Writes the name of the login as a record and reads it back.
var clients = map[string]func(login) error{"franz-go": franzGo, "sarama": saramaClient}

func (l login) tls() (*tls.Config, error) {
	if !strings.HasSuffix(l.protocol, "SSL") {
		return nil, nil
	}
	config := &tls.Config{}
	if l.authority != "" {
		pem, err := os.ReadFile(l.authority)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM(pem)
	}
	if l.certificate != "" {
		pair, err := tls.LoadX509KeyPair(l.certificate, l.certificate)
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// A token without a signature.
func (l login) token() string {
	now := time.Now().Unix()
	var parts []string
	for _, part := range []map[string]any{{"alg": "none"}, {"sub": l.user, "scope": l.password, "iat": now, "exp": now + 600}} {
		text, _ := json.Marshal(part)
		parts = append(parts, base64.RawURLEncoding.EncodeToString(text))
	}
	return strings.Join(parts, ".") + "."
}

func outcome(roundTrip func(login) error, l login) string {
	err := roundTrip(l)
	if err == nil {
		return "ok"
	}
	fmt.Fprintf(os.Stderr, "--- %s: %v\n", l.name, err)
	return cause(err)
}

func main() {
	text, err := os.ReadFile(os.Args[2])
	if err != nil {
		panic(err)
	}
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	outcomes, slots := make([]string, len(lines)), make(chan struct{}, atOnce)
	var all sync.WaitGroup
	for i, line := range lines {
		all.Add(1)
		go func() {
			defer all.Done()
			slots <- struct{}{}
			f := strings.Split(line, "\t")
			outcomes[i] = f[0] + "\t" + outcome(clients[os.Args[1]], login{f[0], f[1], f[2], f[3], f[4], f[5], f[6], f[7]})
			<-slots
		}()
	}
	all.Wait()
	fmt.Println(strings.Join(outcomes, "\n"))
}
