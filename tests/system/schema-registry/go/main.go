// BOOTSTRAP URL STEPS: franz-go's sr; see test_clients.py.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protowire"
)

type order struct {
	Name  string `json:"name" avro:"name"`
	Count int    `json:"count,omitempty" avro:"count"`
}

type step struct {
	Type         sr.SchemaType
	Schema       string
	Value        order
	Incompatible string
	Count        int
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// sr leaves the data to the application.
func encode(schema sr.Schema, value order) (index []int, data []byte) {
	switch schema.Type {
	case sr.TypeAvro:
		return nil, must(avro.Marshal(avro.MustParse(schema.Schema), value))
	case sr.TypeJSON:
		return nil, must(json.Marshal(value))
	}
	data = protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), value.Name)
	return []int{0}, protowire.AppendVarint(protowire.AppendTag(data, 2, protowire.VarintType), uint64(value.Count))
}

func decode(schema sr.Schema, data []byte) (value order) {
	switch schema.Type {
	case sr.TypeAvro:
		check(avro.Unmarshal(must(avro.ParseWithCache(schema.Schema, "", &avro.SchemaCache{})), data, &value))
	case sr.TypeJSON:
		check(json.Unmarshal(data, &value))
	default:
		_, data, err := new(sr.ConfluentHeader).DecodeIndex(data, 1)
		check(err)
		name, size := protowire.ConsumeString(data[1:])
		count, _ := protowire.ConsumeVarint(data[size+2:])
		value = order{name, int(count)}
	}
	return value
}

func run(ctx context.Context, registry *sr.Client, each step) {
	var header sr.ConfluentHeader
	topic := each.Type.String()
	kafka := must(kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.ConsumeTopics(topic)))
	defer kafka.Close()
	created := must(registry.CreateSchema(ctx, topic+"-value", sr.Schema{Type: each.Type, Schema: each.Schema}))
	index, data := encode(created.Schema, each.Value)
	check(kafka.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: append(must(header.AppendEncode(nil, created.ID, index)), data...)}).FirstErr())

	_, err := registry.CreateSchema(ctx, topic+"-value", sr.Schema{Type: each.Type, Schema: each.Incompatible})
	if refusal := new(sr.ResponseError); !errors.As(err, &refusal) || refusal.StatusCode != 409 {
		log.Fatalf("an incompatible schema got %v", err)
	}
	for left := each.Count; left > 0; {
		fetches := kafka.PollFetches(ctx)
		check(fetches.Err())
		for _, record := range fetches.Records() {
			id, data, err := header.DecodeID(record.Value)
			check(err)
			fmt.Printf("%s\n", must(json.Marshal(decode(must(registry.SchemaByID(ctx, id)), data))))
			left--
		}
	}
}

func main() {
	var steps []step
	check(json.Unmarshal([]byte(os.Args[3]), &steps))
	registry := must(sr.NewClient(sr.URLs(os.Args[2])))
	for _, each := range steps {
		run(context.Background(), registry, each)
	}
}
