// Makes the trips of clients_test.go with @confluentinc/kafka-javascript, which uses librdkafka.
process.env.UV_THREADPOOL_SIZE = 128 // each connecting client and each consumer takes a thread
const { Producer, KafkaConsumer } = require('@confluentinc/kafka-javascript')

require('./trips').run((x) => new Promise((resolve, reject) => {
  const conf = Object.fromEntries(Object.entries({
    'bootstrap.servers': x.Address,
    'security.protocol': x.Protocol,
    'sasl.mechanism': x.Mechanism,
    'sasl.username': x.User,
    'sasl.password': x.Password,
    'ssl.ca.location': x.Authority,
    'ssl.certificate.location': x.Certificate,
    'ssl.key.location': x.Certificate,
    oauthbearer_token_refresh_cb: x.TokenFile && ((_, done) => done(null, { tokenValue: x.Password, lifetime: Date.now() + 3600000, principal: x.User })),
  }).filter(([, v]) => v))
  setTimeout(() => reject(new Error('the record did not arrive')), 60000)
  const consume = () => {
    const consumer = new KafkaConsumer({ ...conf, 'group.id': x.Name }, { 'auto.offset.reset': 'earliest' })
    const poll = () => consumer.consume(100, (err, records) => {
      if (err) return reject(err)
      const record = records.find((r) => r.value?.toString() === x.Name)
      if (!record) return poll()
      consumer.commitMessageSync(record)
      resolve()
    })
    consumer.on('event.error', reject).on('ready', () => {
      consumer.subscribe([x.Topic])
      poll()
    }).connect()
  }
  const producer = new Producer({ ...conf, dr_cb: true, debug: 'broker' })
  const log = [] // connect does not tell the reason of a failure
  producer.on('event.log', (line) => line.fac === 'FAIL' && log.push(line.message)).on('connection.failure', () => reject(new Error(log.join('\n'))))
  producer.on('event.error', reject).on('delivery-report', (err) => err ? reject(err) : consume()).on('ready', () => {
    producer.setPollInterval(20)
    producer.produce(x.Topic, null, Buffer.from(x.Name))
  }).connect({ timeout: 15000 })
}))
