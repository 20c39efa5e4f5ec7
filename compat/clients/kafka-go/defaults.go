package main

import (
	"context"
	"log"
	"os"

	"github.com/segmentio/kafka-go"
	"odradek.compat/tweets"
)

// What tests/system/defaults/defaults.py asks of every client, for kafka-go with its own default configuration; it has no transactions.
var defaultProducers = []func(*tweets.Load) error{
	func(load *tweets.Load) error { return defaultProduce(load, 0) },
	func(load *tweets.Load) error { return defaultProduce(load, kafka.Gzip) },
}

var warnings = log.New(os.Stderr, "WARNING ", 0)

// Writes as fast as it may: WriteMessages waits for its batch, a second by default, so many are written at once.
func defaultProduce(load *tweets.Load, codec kafka.Compression) error {
	writer := &kafka.Writer{Addr: kafka.TCP(load.Bootstrap), Topic: load.Topic, Compression: codec, ErrorLogger: warnings}
	var waiting []kafka.Message
	send := func() {
		load.Fail(writer.WriteMessages(context.Background(), waiting...))
		waiting = nil
	}
	load.Values(func(value []byte) {
		if waiting = append(waiting, kafka.Message{Value: value}); len(waiting) == 1000 {
			send()
		}
	})
	if len(waiting) > 0 {
		send()
	}
	return writer.Close()
}

func defaultConsume(load *tweets.Load) error {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{load.Bootstrap}, GroupID: load.Topic, Topic: load.Topic, ErrorLogger: warnings})
	running, stop := context.WithCancel(context.Background())
	go load.UntilOver(stop)
	for {
		_, err := reader.ReadMessage(running) // and commits it
		if running.Err() != nil {
			return reader.Close()
		}
		if err != nil {
			return err
		}
		load.Consumed(1)
	}
}
