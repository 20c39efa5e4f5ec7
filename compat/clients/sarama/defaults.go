package main

import (
	"context"
	"errors"
	"sync"

	"github.com/IBM/sarama"
	"odradek.compat/tweets"
)

// What tests/system/defaults/defaults.py asks of every client, for Sarama with its own default configuration.
var defaultProducers = []func(*tweets.Load) error{
	func(load *tweets.Load) error { return defaultProduce(load, sarama.CompressionNone) },
	func(load *tweets.Load) error { return defaultProduce(load, sarama.CompressionGZIP) },
	defaultTransact,
}

func defaultProduce(load *tweets.Load, codec sarama.CompressionCodec) error {
	config := sarama.NewConfig()
	config.Producer.Compression = codec
	producer, err := sarama.NewAsyncProducer([]string{load.Bootstrap}, config)
	if err != nil {
		return err
	}
	var failures sync.WaitGroup
	failures.Add(1)
	go func() {
		defer failures.Done()
		for err := range producer.Errors() {
			load.Fail(err)
		}
	}()
	load.Values(func(value []byte) {
		producer.Input() <- &sarama.ProducerMessage{Topic: load.Topic, Value: sarama.ByteEncoder(value)}
	})
	producer.AsyncClose()
	failures.Wait()
	return nil
}

// What Sarama's documentation asks of a transactional producer is set, and nothing else.
func defaultTransact(load *tweets.Load) error {
	config := sarama.NewConfig()
	config.Producer.Idempotent = true
	config.Producer.Transaction.ID = load.Topic
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Net.MaxOpenRequests = 1
	producer, err := sarama.NewSyncProducer([]string{load.Bootstrap}, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	for load.Going() || load.Transactions() == 0 {
		if err := producer.BeginTxn(); err != nil {
			return err
		}
		messages := make([]*sarama.ProducerMessage, tweets.Transaction)
		for i := range messages {
			messages[i] = &sarama.ProducerMessage{Topic: load.Topic, Value: sarama.ByteEncoder(tweets.TransactionValue())}
		}
		if err := producer.SendMessages(messages); err != nil {
			return err
		}
		if err := producer.CommitTxn(); err != nil {
			return err
		}
		load.Committed()
	}
	return nil
}

type counter struct{ load *tweets.Load }

func (c counter) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (c counter) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c counter) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		c.load.Consumed(1)
	}
	return nil
}

func defaultConsume(load *tweets.Load) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	consumer, err := sarama.NewConsumerGroup([]string{load.Bootstrap}, load.Topic, config)
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(context.Background())
	go load.UntilOver(stop)
	for running.Err() == nil {
		if err := consumer.Consume(running, []string{load.Topic}, counter{load}); err != nil && !errors.Is(err, sarama.ErrClosedConsumerGroup) {
			return err
		}
	}
	return consumer.Close()
}
