// Makes the trips of clients_test.go with KafkaJS.
const fs = require('fs')
const { Kafka, logLevel } = require('kafkajs')

require('./trips').run(async (x) => {
  const own = x.Certificate && fs.readFileSync(x.Certificate)
  const kafka = new Kafka({
    brokers: [x.Address],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30000,
    retry: { retries: 2 },
    ssl: x.Authority && { ca: fs.readFileSync(x.Authority), cert: own, key: own },
    sasl: x.Mechanism && { mechanism: x.Mechanism.toLowerCase(), username: x.User, password: x.Password, oauthBearerProvider: async () => ({ value: x.Password }) },
  })
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: x.Topic, messages: [{ value: x.Name }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: x.Name, maxWaitTimeInMs: 100 })
  await consumer.connect()
  await consumer.subscribe({ topic: x.Topic, fromBeginning: true })
  const offset = await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (e) => reject(e.payload.error))
    consumer.run({ eachMessage: async ({ message }) => message.value?.toString() === x.Name && resolve(message.offset) }).catch(reject)
  })
  await consumer.commitOffsets([{ topic: x.Topic, partition: 0, offset }])
  await consumer.disconnect()
})
