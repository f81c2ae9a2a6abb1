"""Runs one job with confluent-kafka."""

import json
import sys

from confluent_kafka import Consumer, KafkaException, Producer, libversion
from confluent_kafka.admin import AdminClient, NewTopic

job = json.loads(sys.argv[1])
config: dict[str, object] = {"bootstrap.servers": ",".join(job["brokers"])}


def produce() -> None:
    guarantee: str = job["guarantee"]
    settings = {"enable.idempotence": True} if guarantee == "idempotent" else {"acks": guarantee}
    producer = Producer({**config, **settings})
    failures: list[str] = []
    producer.produce(
        job["topic"],
        key=job["value"],
        value=job["value"],
        on_delivery=lambda error, _: failures.append(str(error)) if error else None,
    )
    if producer.flush(30) > 0:
        failures.append("The record was not delivered within 30 s.")
    if failures:
        sys.exit(failures[0])


def transact() -> None:
    producer = Producer({**config, "transactional.id": job["topic"]})
    producer.init_transactions()
    for value, end in [(b"aborted", producer.abort_transaction), (b"committed", producer.commit_transaction)]:
        producer.begin_transaction()
        producer.produce(job["topic"], value=value)
        producer.flush(30)
        end()


def consume() -> None:
    group = {"group.id": job["group"], "auto.offset.reset": "earliest", "enable.auto.commit": False}
    if job["protocol"] == "consumer":
        if libversion()[1] < 0x020C0000:
            print("KIP-848 requires librdkafka 2.12 or later", file=sys.stderr)
            sys.exit(3)
        group["group.protocol"] = "consumer"
    consumer = Consumer({**config, **group})
    consumer.subscribe([job["topic"]])
    read = 0
    while read < job["count"]:
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        print(message.value().decode())
        consumer.commit(message, asynchronous=False)
        read += 1
    consumer.close()


def administer() -> None:
    admin = AdminClient(config)
    topic, group = job["topic"], job["group"]
    print(",".join(admin.list_topics(timeout=30).topics))
    if hasattr(admin, "describe_consumer_groups"):
        listed = admin.list_consumer_groups().result(30)
        print(",".join(one.group_id for one in listed.valid))
        print(admin.describe_consumer_groups([group])[group].result(30).state.name)
    else:
        groups = admin.list_groups(timeout=30)
        print(",".join(one.id for one in groups))
        print(next(one.state for one in groups if one.id == group))
    admin.delete_topics([topic])[topic].result(30)


if job["task"] == "metadata":
    print(len(AdminClient(config).list_topics(timeout=30).brokers))
elif job["task"] == "create":
    topic = NewTopic(job["topic"], job["partitions"], 3)
    admin = AdminClient(config)
    for created in admin.create_topics([topic]).values():
        created.result(30)
elif job["task"] == "produce":
    produce()
elif job["task"] == "transact":
    transact()
elif job["task"] == "consume":
    consume()
elif job["task"] == "administer":
    administer()
