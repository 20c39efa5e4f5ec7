package main

import (
	"fmt"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

// Sarama leaves SCRAM to its user.
type scramClient struct {
	hash         scram.HashGeneratorFcn
	conversation *scram.ClientConversation
}

func (c *scramClient) Begin(user, password, authorization string) error {
	client, err := c.hash.NewClient(user, password, authorization)
	if err == nil {
		c.conversation = client.NewConversation()
	}
	return err
}

func (c *scramClient) Step(challenge string) (string, error) { return c.conversation.Step(challenge) }
func (c *scramClient) Done() bool                            { return c.conversation.Done() }

type tokenProvider login

func (p tokenProvider) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: login(p).token()}, nil
}

func saramaClient(l login) error {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Metadata.Retry.Max = 1
	var err error
	if config.Net.TLS.Config, err = l.tls(); err != nil {
		return err
	}
	config.Net.TLS.Enable = config.Net.TLS.Config != nil
	config.Net.SASL.Enable = l.mechanism != ""
	if config.Net.SASL.Enable {
		config.Net.SASL.Mechanism = sarama.SASLMechanism(l.mechanism)
		config.Net.SASL.User, config.Net.SASL.Password = l.user, l.password
		config.Net.SASL.TokenProvider = tokenProvider(l)
		hash := scram.SHA256
		if l.mechanism == "SCRAM-SHA-512" {
			hash = scram.SHA512
		}
		config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{hash: hash} }
	}
	client, err := sarama.NewClient([]string{l.bootstrap}, config)
	if err != nil {
		return err
	}
	defer client.Close()
	producer, err := sarama.NewSyncProducerFromClient(client)
	if err != nil {
		return err
	}
	defer producer.Close()
	_, offset, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(l.name)})
	if err != nil {
		return err
	}
	consumer, err := sarama.NewConsumerFromClient(client)
	if err != nil {
		return err
	}
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, offset)
	if err != nil {
		return err
	}
	defer partition.Close()
	select {
	case read := <-partition.Messages():
		if string(read.Value) != l.name {
			return fmt.Errorf("another record")
		}
		return nil
	case <-time.After(limit):
		return fmt.Errorf("no record")
	}
}
