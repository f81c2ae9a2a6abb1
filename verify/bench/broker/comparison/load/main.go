// Command load runs the workloads of `npm run bench -- broker` against any Kafka cluster. It reads one job
// per line as JSON, and prints the job's rate in records or transactions per second.
// Any error ends the process.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	recordBytes = 100
	// A cluster that makes no progress fails the job instead of blocking the benchmark.
	graceTime = 2 * time.Minute
)

// job has the fields of `Topic` and `Work` in loadProgram.ts.
type job struct {
	Kind        string
	Brokers     []string
	Topic       string
	Partitions  int
	Records     int
	Connections int
	Seconds     float64
}

var kinds = map[string]func(context.Context, job) float64{
	"touch":    touch,
	"produce":  produce,
	"consume":  consume,
	"await":    await,
	"transact": transact,
}

var value = make([]byte, recordBytes)

func main() {
	log.SetFlags(0)
	rand.Read(value)
	jobs := json.NewDecoder(os.Stdin)
	for {
		var next job
		err := jobs.Decode(&next)
		if errors.Is(err, io.EOF) {
			return
		}
		next.check(err)
		run, isKnown := kinds[next.Kind]
		if !isKnown {
			log.Fatalf("Unknown kind of job %q.", next.Kind)
		}
		// Otherwise a job would pay for the garbage of the previous one.
		runtime.GC()
		ctx, cancel := context.WithTimeout(context.Background(), next.duration()+graceTime)
		fmt.Println(run(ctx, next))
		cancel()
	}
}

// touch writes one record to each partition, so that all leaders and files exist before a measurement.
func touch(ctx context.Context, j job) float64 {
	client := j.connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1))
	defer client.Close()
	records := make([]*kgo.Record, j.Partitions)
	for partition := range records {
		records[partition] = j.record(partition)
	}
	start := time.Now()
	j.check(client.ProduceSync(ctx, records...).FirstErr())
	return rate(len(records), start)
}

// produce spreads records evenly over the partitions. It stops early when the job's time is up.
func produce(ctx context.Context, j job) float64 {
	client := j.connect(
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.ProducerLinger(5*time.Millisecond),
		kgo.MaxBufferedRecords(100_000),
	)
	defer client.Close()
	var acknowledged atomic.Int64
	count := func(_ *kgo.Record, err error) {
		j.check(err)
		acknowledged.Add(1)
	}
	var isOver atomic.Bool
	defer time.AfterFunc(j.duration(), func() { isOver.Store(true) }).Stop()
	start := time.Now()
	for sent := 0; sent < j.Records && !isOver.Load(); sent++ {
		client.Produce(ctx, j.record(0), count)
	}
	j.check(client.Flush(ctx))
	return rate(int(acknowledged.Load()), start)
}

// consume reads records from the start of the topic.
func consume(ctx context.Context, j job) float64 {
	client := j.connect(kgo.ConsumeTopics(j.Topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer client.Close()
	received := 0
	start := time.Now()
	for received < j.Records {
		fetches := client.PollFetches(ctx)
		j.check(fetches.Err())
		received += fetches.NumRecords()
	}
	return rate(received, start)
}

// await sends one record at a time on each connection, and waits for its acknowledgement.
func await(ctx context.Context, j job) float64 {
	senders := make([]func(), j.Connections)
	for at := range senders {
		client := j.connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
		defer client.Close()
		senders[at] = func() { j.check(client.ProduceSync(ctx, j.record(at%j.Partitions)).FirstErr()) }
		// The first record opens the connection and gets a producer id.
		senders[at]()
	}
	return j.repeat(senders)
}

// transact commits one transaction after another in each producer. Each spreads its records over all partitions.
func transact(ctx context.Context, j job) float64 {
	senders := make([]func(), j.Connections)
	for at := range senders {
		id := kgo.TransactionalID(fmt.Sprint("bench-", at))
		client := j.connect(id, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ManualFlushing())
		defer client.Close()
		senders[at] = func() {
			j.check(client.BeginTransaction())
			for sent := range j.Records {
				client.Produce(ctx, j.record(sent%j.Partitions), func(_ *kgo.Record, err error) { j.check(err) })
			}
			j.check(client.Flush(ctx))
			j.check(client.EndTransaction(ctx, kgo.TryCommit))
		}
		// The first transaction finds the coordinator and opens the connections.
		senders[at]()
	}
	return j.repeat(senders)
}

// repeat calls each sender in a loop of its own until the job's time is up, and returns the rate of calls.
func (j job) repeat(senders []func()) float64 {
	var acknowledged atomic.Int64
	var running sync.WaitGroup
	start := time.Now()
	for _, send := range senders {
		running.Go(func() {
			for time.Since(start) < j.duration() {
				send()
				acknowledged.Add(1)
			}
		})
	}
	running.Wait()
	return rate(int(acknowledged.Load()), start)
}

// connect returns a client that, by franz-go's defaults, is idempotent and uses acks=all.
func (j job) connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(j.Brokers...),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MetadataMinAge(100*time.Millisecond),
	)...)
	j.check(err)
	return client
}

func (j job) record(partition int) *kgo.Record {
	return &kgo.Record{Topic: j.Topic, Partition: int32(partition), Value: value}
}

func (j job) duration() time.Duration {
	return time.Duration(j.Seconds * float64(time.Second))
}

func (j job) check(err error) {
	if err != nil {
		log.Fatalf("The job %q failed on topic %q at %v: %v", j.Kind, j.Topic, j.Brokers, err)
	}
}

func rate(records int, start time.Time) float64 {
	return float64(records) / time.Since(start).Seconds()
}
