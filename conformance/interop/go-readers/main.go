// Prints topics as a Go client reads them. KafkaClient.java describes the arguments and the output.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	read := map[string]func([]string, bool, string){
		"kafka-go": readWithKafkaGo,
		"sarama":   readWithSarama,
		"franz-go": readWithFranzGo,
	}[os.Args[1]]
	for _, topic := range os.Args[4:] {
		read(strings.Split(os.Args[2], ","), os.Args[3] == "committed", topic)
	}
}

func readWithKafkaGo(servers []string, committed bool, topic string) {
	config := kafka.ReaderConfig{Brokers: servers, Topic: topic}
	if committed {
		config.IsolationLevel = kafka.ReadCommitted
	}
	// The reader is not closed, since that waits for its next fetch.
	reader := kafka.NewReader(config)
	for {
		record, err := reader.ReadMessage(context.Background())
		check(err)
		headers := ""
		for _, header := range record.Headers {
			headers += field(header.Key, header.Value)
		}
		if !show(topic, record.Key, record.Value, headers) {
			return
		}
	}
}

func readWithSarama(servers []string, committed bool, topic string) {
	config := sarama.NewConfig()
	if committed {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer, err := sarama.NewConsumer(servers, config)
	check(err)
	partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
	check(err)
	for record := range partition.Messages() {
		headers := ""
		for _, header := range record.Headers {
			headers += field(string(header.Key), header.Value)
		}
		if !show(topic, record.Key, record.Value, headers) {
			return
		}
	}
}

func readWithFranzGo(servers []string, committed bool, topic string) {
	options := []kgo.Opt{kgo.SeedBrokers(servers...), kgo.ConsumeTopics(topic)}
	if committed {
		options = append(options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	defer client.Close()
	for {
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		for _, record := range fetches.Records() {
			headers := ""
			for _, header := range record.Headers {
				headers += field(header.Key, header.Value)
			}
			if !show(topic, record.Key, record.Value, headers) {
				return
			}
		}
	}
}

func field(name string, value []byte) string {
	return fmt.Sprintf("\t%s=%x", name, value)
}

// show prints a record, and returns false at the end of the topic.
func show(topic string, key, value []byte, headers string) bool {
	if string(key) == "end" {
		return false
	}
	fmt.Printf("%s\t%x\t%x%s\n", topic, key, value, headers)
	return true
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
