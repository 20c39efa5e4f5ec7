package main

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func franzGo(l login) error {
	options := []kgo.Opt{kgo.SeedBrokers(l.bootstrap), kgo.RecordPartitioner(kgo.ManualPartitioner())}
	config, err := l.tls()
	if err != nil {
		return err
	}
	if config != nil {
		options = append(options, kgo.DialTLSConfig(config))
	}
	switch l.mechanism {
	case "PLAIN":
		options = append(options, kgo.SASL(plain.Auth{User: l.user, Pass: l.password}.AsMechanism()))
	case "SCRAM-SHA-256":
		options = append(options, kgo.SASL(scram.Auth{User: l.user, Pass: l.password}.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		options = append(options, kgo.SASL(scram.Auth{User: l.user, Pass: l.password}.AsSha512Mechanism()))
	case "OAUTHBEARER":
		options = append(options, kgo.SASL(oauth.Auth{Token: l.token()}.AsMechanism()))
	}
	producer, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	defer producer.Close()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	// A producer goes on trying; this tells the error.
	if err := producer.Ping(ctx); err != nil {
		return err
	}
	written, err := producer.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(l.name)}).First()
	if err != nil {
		return err
	}
	start := map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().At(written.Offset)}}
	consumer, err := kgo.NewClient(append(options, kgo.ConsumePartitions(start))...)
	if err != nil {
		return err
	}
	defer consumer.Close()
	fetches := consumer.PollFetches(ctx)
	if err := fetches.Err(); err != nil {
		return err
	}
	if read := string(fetches.Records()[0].Value); read != l.name {
		return fmt.Errorf("another record")
	}
	return nil
}
