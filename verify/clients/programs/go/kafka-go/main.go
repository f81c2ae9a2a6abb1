// Runs one job with kafka-go.
package main

import (
	"context"
	"fmt"
	"time"

	"clients/job"

	"github.com/segmentio/kafka-go"
)

func main() {
	j, ctx := job.Read(), context.Background()
	client := &kafka.Client{Addr: kafka.TCP(j.Brokers...)}
	switch j.Task {
	case "metadata":
		fmt.Println(len(job.Must(client.Metadata(ctx, &kafka.MetadataRequest{})).Brokers))
	case "create":
		topics := []kafka.TopicConfig{{Topic: j.Topic, NumPartitions: j.Partitions, ReplicationFactor: 3}}
		job.Check(job.Must(client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: topics})).Errors[j.Topic])
	case "produce":
		if j.Guarantee == "idempotent" {
			job.Skip("kafka-go has no idempotent writer")
		}
		writer := &kafka.Writer{Addr: client.Addr, Topic: j.Topic, RequiredAcks: kafka.RequiredAcks(j.Acks()), BatchSize: 1}
		job.Check(writer.WriteMessages(ctx, kafka.Message{Value: []byte(j.Value)}))
		job.Check(writer.Close())
	case "transact":
		job.Skip("kafka-go has no transactional writer")
	case "consume":
		if j.Protocol == "consumer" {
			job.Skip("kafka-go does not offer KIP-848")
		}
		reader := kafka.NewReader(kafka.ReaderConfig{Brokers: j.Brokers, GroupID: j.Group, Topic: j.Topic, MaxWait: time.Second})
		for range j.Count {
			// ReadMessage also commits.
			fmt.Println(string(job.Must(reader.ReadMessage(ctx)).Value))
		}
		job.Check(reader.Close())
	case "administer":
		for _, topic := range job.Must(client.Metadata(ctx, &kafka.MetadataRequest{})).Topics {
			fmt.Print(topic.Name, ",")
		}
		fmt.Println()
		for _, group := range job.Must(client.ListGroups(ctx, &kafka.ListGroupsRequest{})).Groups {
			fmt.Print(group.GroupID, ",")
		}
		fmt.Println()
		fmt.Println(job.Must(client.DescribeGroups(ctx, &kafka.DescribeGroupsRequest{GroupIDs: []string{j.Group}})).Groups[0].GroupState)
		job.Check(job.Must(client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{j.Topic}})).Errors[j.Topic])
	}
}
