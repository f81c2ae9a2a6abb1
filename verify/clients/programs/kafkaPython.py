"""Runs one job with kafka-python."""

import json
import sys
from typing import NoReturn

import kafka
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic

version = tuple(int(part) for part in kafka.__version__.split(".")[:3])
job = json.loads(sys.argv[1])
brokers: list[str] = job["brokers"]


def skip(reason: str) -> NoReturn:
    """Reports that this version does not support the job."""
    print(reason, file=sys.stderr)
    sys.exit(3)


def produce() -> None:
    guarantee: str = job["guarantee"]
    if guarantee == "0" and (2, 0, 4) <= version < (3,):
        skip("kafka-python 2.0.4 to 2.3 delays an acks=0 record until its next request")
    if guarantee == "idempotent":
        if "enable_idempotence" not in KafkaProducer.DEFAULT_CONFIG:
            skip("idempotence requires kafka-python 2.2 or later")
        producer = KafkaProducer(bootstrap_servers=brokers, enable_idempotence=True)
    else:
        acks = "all" if guarantee == "all" else int(guarantee)
        producer = KafkaProducer(bootstrap_servers=brokers, acks=acks)
    value = job["value"].encode()
    producer.send(job["topic"], key=value, value=value).get(30)
    producer.close()


def transact() -> None:
    if version < (2, 2):
        skip("transactions require kafka-python 2.2 or later")
    producer = KafkaProducer(bootstrap_servers=brokers, transactional_id=job["topic"])
    producer.init_transactions()
    for value, end in [(b"aborted", producer.abort_transaction), (b"committed", producer.commit_transaction)]:
        producer.begin_transaction()
        producer.send(job["topic"], value=value)
        producer.flush(30)
        end()


def consume() -> None:
    if job["protocol"] == "consumer":
        skip("kafka-python does not offer KIP-848")
    isolation = {"isolation_level": "read_committed"} if version >= (2, 2) else {}
    consumer = KafkaConsumer(
        job["topic"],
        bootstrap_servers=brokers,
        group_id=job["group"],
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        **isolation,
    )
    for _ in range(job["count"]):
        print(next(consumer).value.decode())
    consumer.commit()
    consumer.close()


def administer() -> None:
    admin = KafkaAdminClient(bootstrap_servers=brokers)
    topic, group = job["topic"], job["group"]
    print(",".join(admin.list_topics()))
    listed = admin.list_consumer_groups()
    print(",".join(one[0] if isinstance(one, tuple) else one["group_id"] for one in listed))
    described = admin.describe_consumer_groups([group])
    found = described[group] if isinstance(described, dict) else described[0]
    print(found["group_state"] if isinstance(found, dict) else found.state)
    admin.delete_topics([topic])


if job["task"] == "metadata":
    print(len(KafkaAdminClient(bootstrap_servers=brokers).describe_cluster()["brokers"]))
elif job["task"] == "create":
    topic = NewTopic(job["topic"], job["partitions"], 3)
    KafkaAdminClient(bootstrap_servers=brokers).create_topics([topic])
elif job["task"] == "produce":
    produce()
elif job["task"] == "transact":
    transact()
elif job["task"] == "consume":
    consume()
elif job["task"] == "administer":
    administer()
