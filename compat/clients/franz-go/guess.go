package main

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// Prints the release that franz-go takes the broker for (tests/system/other-releases).
func guess(bootstrap string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap))
	if err != nil {
		return err
	}
	defer client.Close()
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName, request.ClientSoftwareVersion = "guess", "1"
	response, err := request.RequestWith(context.Background(), client)
	if err != nil {
		return err
	}
	fmt.Println(kversion.FromApiVersionsResponse(response).VersionGuess())
	return nil
}
