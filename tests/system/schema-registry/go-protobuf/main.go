// Confluent's Go serializer and deserializer for Protobuf.
//
//	go-protobuf descriptor FILE                      prints the FileDescriptorProto in base64
//	go-protobuf write FILE URL TOPIC MESSAGE JSON    registers the file, and prints a record in base64
//	go-protobuf read FILE URL TOPIC RECORD...        prints the name of each record's message, and its JSON
package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"log"
	"os"

	"github.com/bufbuild/protocompile"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(&protocompile.SourceResolver{})}
	file := must(compiler.Compile(context.Background(), os.Args[2]))[0]
	if os.Args[1] == "descriptor" {
		fmt.Println(base64.StdEncoding.EncodeToString(must(proto.Marshal(protodesc.ToFileDescriptorProto(file)))))
		return
	}
	newMessage := func(name string) proto.Message {
		return dynamicpb.NewMessage(file.FindDescriptorByName(protoreflect.FullName(name)).(protoreflect.MessageDescriptor))
	}
	registry, topic := must(schemaregistry.NewClient(schemaregistry.NewConfig(os.Args[3]))), os.Args[4]
	if os.Args[1] == "write" {
		message := newMessage(os.Args[5])
		check(protojson.Unmarshal([]byte(os.Args[6]), message))
		serializer := must(protobuf.NewSerializer(registry, serde.ValueSerde, protobuf.NewSerializerConfig()))
		fmt.Println(base64.StdEncoding.EncodeToString(must(serializer.Serialize(topic, message))))
		return
	}
	deserializer := must(protobuf.NewDeserializer(registry, serde.ValueSerde, protobuf.NewDeserializerConfig()))
	deserializer.MessageFactory = func(_ string, name string) (any, error) { return newMessage(name), nil }
	for _, record := range os.Args[5:] {
		message := must(deserializer.Deserialize(topic, must(base64.StdEncoding.DecodeString(record)))).(proto.Message)
		fmt.Println(proto.MessageName(message), string(must(protojson.Marshal(message))))
	}
}
