// Runs one job with sarama.
package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"clients/job"

	"github.com/IBM/sarama"
)

func main() {
	j := job.Read()
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.RequiredAcks(j.Acks())
	config.Producer.Idempotent = j.Guarantee == "idempotent"
	config.Net.MaxOpenRequests = 1
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	if j.Task == "transact" {
		config.Producer.Idempotent = true
		config.Producer.Transaction.ID = j.Topic
	}
	client := job.Must(sarama.NewClient(j.Brokers, config))
	admin := job.Must(sarama.NewClusterAdminFromClient(client))
	switch j.Task {
	case "metadata":
		fmt.Println(len(client.Brokers()))
	case "create":
		job.Check(admin.CreateTopic(j.Topic, &sarama.TopicDetail{NumPartitions: int32(j.Partitions), ReplicationFactor: 3}, false))
	case "produce":
		producer := job.Must(sarama.NewSyncProducerFromClient(client))
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: j.Topic, Value: sarama.StringEncoder(j.Value)})
		job.Check(err)
		job.Check(producer.Close())
	case "transact":
		producer := job.Must(sarama.NewSyncProducerFromClient(client))
		transact := func(value string, end func() error) {
			job.Check(producer.BeginTxn())
			_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: j.Topic, Value: sarama.StringEncoder(value)})
			job.Check(err)
			job.Check(end())
		}
		transact("aborted", producer.AbortTxn)
		transact("committed", producer.CommitTxn)
	case "consume":
		if j.Protocol == "consumer" {
			job.Skip("sarama does not offer KIP-848")
		}
		group := job.Must(sarama.NewConsumerGroupFromClient(j.Group, client))
		ctx, stop := context.WithCancel(context.Background())
		job.Check(group.Consume(ctx, []string{j.Topic}, &printer{total: int64(j.Count), stop: stop}))
		job.Check(group.Close())
	case "administer":
		fmt.Println(strings.Join(slices.Collect(maps.Keys(job.Must(admin.ListTopics()))), ","))
		fmt.Println(strings.Join(slices.Collect(maps.Keys(job.Must(admin.ListConsumerGroups()))), ","))
		fmt.Println(job.Must(admin.DescribeConsumerGroups([]string{j.Group}))[0].State)
		job.Check(admin.DeleteTopic(j.Topic))
	}
}

// printer prints records until it has seen all of them. The session commits when it ends.
type printer struct {
	total int64
	count atomic.Int64
	stop  func()
}

func (*printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (p *printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		fmt.Println(string(message.Value))
		session.MarkMessage(message, "")
		if p.count.Add(1) == p.total {
			p.stop()
		}
	}
	return nil
}
