// Reads the trips of clients_test.go and writes their results.
const fs = require('fs')

exports.run = async (trip) => {
  const list = JSON.parse(fs.readFileSync(0, 'utf8'))
  const result = (x) => trip(x).then(() => 'ok', (e) => `${e.message}: ${e.cause?.message}`)
  const results = await Promise.all(list.map(async (x) => [x.Name, await result(x)]))
  fs.writeSync(1, JSON.stringify(Object.fromEntries(results)))
  process.exit(0)
}
