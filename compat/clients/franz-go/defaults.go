package main

import (
	"context"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"odradek.compat/tweets"
)

// What tests/system/defaults/defaults.py asks of every client, for franz-go with its own default options.
var defaultProducers = []func(*tweets.Load) error{
	func(load *tweets.Load) error { return defaultProduce(load) },
	func(load *tweets.Load) error {
		return defaultProduce(load, kgo.ProducerBatchCompression(kgo.GzipCompression()))
	},
	defaultTransact,
}

func defaultClient(load *tweets.Load, options ...kgo.Opt) (*kgo.Client, error) {
	logger := kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil))
	return kgo.NewClient(append(options, kgo.SeedBrokers(load.Bootstrap), kgo.DefaultProduceTopic(load.Topic), logger)...)
}

func defaultProduce(load *tweets.Load, options ...kgo.Opt) error {
	client, err := defaultClient(load, options...)
	if err != nil {
		return err
	}
	defer client.Close()
	load.Values(func(value []byte) {
		client.Produce(context.Background(), &kgo.Record{Value: value}, func(_ *kgo.Record, err error) { load.Fail(err) })
	})
	return client.Flush(context.Background())
}

func defaultTransact(load *tweets.Load) error {
	client, err := defaultClient(load, kgo.TransactionalID(load.Topic))
	if err != nil {
		return err
	}
	defer client.Close()
	for load.Going() || load.Transactions() == 0 {
		if err := client.BeginTransaction(); err != nil {
			return err
		}
		for i := 0; i < tweets.Transaction; i++ {
			client.Produce(context.Background(), &kgo.Record{Value: tweets.TransactionValue()}, func(_ *kgo.Record, err error) { load.Fail(err) })
		}
		if err := client.Flush(context.Background()); err != nil {
			return err
		}
		if err := client.EndTransaction(context.Background(), kgo.TryCommit); err != nil {
			return err
		}
		load.Committed()
	}
	return nil
}

func defaultConsume(load *tweets.Load) error {
	client, err := defaultClient(load, kgo.ConsumerGroup(load.Topic), kgo.ConsumeTopics(load.Topic))
	if err != nil {
		return err
	}
	defer client.Close()
	for !load.Over() {
		patience, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		load.Consumed(client.PollFetches(patience).NumRecords())
		cancel()
	}
	return nil
}
