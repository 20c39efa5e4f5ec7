package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"odradek.compat/tweets"
)

// A record at every so many offsets is released at its first delivery.
const releaseEvery = 50

// clientConfigs returns TWEETS_CLIENT_CONFIGS, which has librdkafka's names.
func clientConfigs() (configs map[string]string, err error) {
	if text := os.Getenv("TWEETS_CLIENT_CONFIGS"); text != "" {
		err = json.Unmarshal([]byte(text), &configs)
	}
	return configs, err
}

// login returns the options for TLS and SCRAM-SHA-512, if the configs name a user.
func login(configs map[string]string) ([]kgo.Opt, error) {
	if configs["sasl.username"] == "" {
		return nil, nil
	}
	authority, err := os.ReadFile(configs["ssl.ca.location"])
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	user := scram.Auth{User: configs["sasl.username"], Pass: configs["sasl.password"]}
	return []kgo.Opt{kgo.DialTLSConfig(&tls.Config{RootCAs: roots}), kgo.SASL(user.AsSha512Mechanism())}, nil
}

// consumeShared reads as a member of a share group. It notes a commit when the broker has confirmed what a poll accepted.
func consumeShared(configs map[string]string, brokers []string, topic, group string, record *tweets.Record) error {
	options, err := login(configs)
	if err != nil {
		return err
	}
	var failed atomic.Bool
	onAcknowledged := func(_ *kgo.Client, results kgo.ShareAckResults) {
		if err := results.Error(); err != nil {
			failed.Store(true)
			record.Note(err)
		}
	}
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(brokers...), kgo.ShareGroup(group), kgo.ConsumeTopics(topic),
		kgo.FetchMaxWait(200*time.Millisecond), kgo.MetadataMinAge(200*time.Millisecond), kgo.ShareAckCallback(onAcknowledged))...)
	if err != nil {
		return err
	}
	defer client.Close()
	for !record.Stopping() {
		patience, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
		records := client.PollFetches(patience).Records()
		cancel()
		failed.Store(false)
		for _, read := range records {
			if read.Offset%releaseEvery == 0 && read.DeliveryCount() == 1 {
				read.Ack(kgo.AckRelease)
			} else {
				record.Read(read.Partition, read.Offset, read.Key, read.Value)
				read.Ack(kgo.AckAccept)
			}
		}
		if err := client.FlushAcks(context.Background()); err != nil {
			return err
		}
		if len(records) > 0 && !failed.Load() {
			record.Committed()
		}
	}
	return nil
}
