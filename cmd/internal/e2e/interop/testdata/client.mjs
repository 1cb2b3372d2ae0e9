// The kafkajs client. clients_test.go describes its arguments and output.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { argv, env, stdin, stdout } from 'node:process';
import { createInterface } from 'node:readline';

// Unlike import, require searches NODE_PATH.
const { Kafka, CompressionTypes, Partitioners, logLevel } = createRequire(import.meta.url)('kafkajs');
const [command, topic, count] = argv.slice(2);
const kafka = new Kafka({
  brokers: [env.BROKER],
  sasl: { mechanism: 'plain', username: 'any', password: env.API_KEY },
  connectionTimeout: 60_000,
  logLevel: logLevel.NOTHING,
});

if (command === 'produce') {
  const admin = kafka.admin();
  await admin.connect();
  const configEntries = [{ name: 'max.message.bytes', value: '1900' }];
  await admin.createTopics({ topics: [{ topic, numPartitions: 5, configEntries }] });
  stdout.write(`${(await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions.length}\n`);
  await admin.disconnect();
  const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const rows = readFileSync(0, 'utf8').trim().split('\n').map((line) => line.split(' '));
  for (const [codec, compression] of [['none', CompressionTypes.None], ['gzip', CompressionTypes.GZIP]]) {
    const messages = rows.filter((row) => row[0] === codec).map(([, key, value]) => ({ key, value }));
    await producer.send({ topic, compression, messages });
  }
  await producer.disconnect();
} else if (command === 'transact') {
  const connect = async () => {
    const made = kafka.producer({ transactionalId: topic, transactionTimeout: 600_000, idempotent: true, maxInFlightRequests: 1 });
    await made.connect();
    return made;
  };
  let producer = await connect();
  let transaction;
  const steps = {
    async begin(value, offset) {
      transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ partition: 0, value }] });
      await transaction.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions: [{ partition: 1, offset }] }] });
    },
    commit: () => transaction.commit(),
    abort: () => transaction.abort(),
    async restart() {
      await producer.disconnect();
      producer = await connect();
    },
  };
  for await (const line of createInterface({ input: stdin })) {
    const [step, ...words] = line.split(' ');
    stdout.write(`${await steps[step](...words).then(() => 'ok', (error) => `${error.type} ${error.message}`)}\n`);
  }
} else {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let left = Number(count);
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (event) => reject(event.payload.error));
    const eachMessage = async ({ partition, message }) => {
      stdout.write(`${partition} ${message.offset} ${message.key} ${message.value}\n`);
      await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }]);
      if (--left === 0) resolve();
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}
