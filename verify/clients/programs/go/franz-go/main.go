// Runs one job with franz-go.
package main

import (
	"context"
	"fmt"
	"strings"

	"clients/job"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	j, ctx := job.Read(), context.Background()
	client := job.Must(kgo.NewClient(append(options(j), kgo.SeedBrokers(j.Brokers...))...))
	defer client.Close()
	admin := kadm.NewClient(client)
	switch j.Task {
	case "metadata":
		fmt.Println(len(job.Must(admin.ListBrokers(ctx))))
	case "create":
		job.Must(admin.CreateTopic(ctx, int32(j.Partitions), 3, nil, j.Topic))
	case "produce":
		job.Check(client.ProduceSync(ctx, &kgo.Record{Topic: j.Topic, Value: []byte(j.Value)}).FirstErr())
	case "transact":
		for _, value := range []string{"aborted", "committed"} {
			job.Check(client.BeginTransaction())
			job.Check(client.ProduceSync(ctx, &kgo.Record{Topic: j.Topic, Value: []byte(value)}).FirstErr())
			job.Check(client.EndTransaction(ctx, value == "committed"))
		}
	case "consume":
		for count := 0; count < j.Count; {
			fetches := client.PollFetches(ctx)
			job.Check(fetches.Err())
			fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
			count += fetches.NumRecords()
		}
		job.Check(client.CommitUncommittedOffsets(ctx))
	case "administer":
		fmt.Println(strings.Join(job.Must(admin.ListTopics(ctx)).Names(), ","))
		fmt.Println(strings.Join(job.Must(admin.ListGroups(ctx)).Groups(), ","))
		fmt.Println(job.Must(admin.DescribeGroups(ctx, j.Group))[j.Group].State)
		job.Must(admin.DeleteTopic(ctx, j.Topic))
	}
}

func options(j job.Job) []kgo.Opt {
	if j.Task == "consume" {
		all := []kgo.Opt{kgo.ConsumerGroup(j.Group), kgo.ConsumeTopics(j.Topic), kgo.DisableAutoCommit()}
		if j.Protocol == "consumer" {
			all = append(all, kgo.ServerSideBalancer())
		}
		return append(all, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if j.Task == "transact" {
		return []kgo.Opt{kgo.TransactionalID(j.Topic)}
	}
	if j.Task == "produce" && j.Guarantee != "idempotent" {
		acks := map[int]kgo.Acks{0: kgo.NoAck(), 1: kgo.LeaderAck(), -1: kgo.AllISRAcks()}[j.Acks()]
		return []kgo.Opt{kgo.DisableIdempotentWrite(), kgo.RequiredAcks(acks)}
	}
	return nil
}
