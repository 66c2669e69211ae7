// A service for code_test.go, which finds its lines by their comments. It runs as CommonJS and as a module.
const consumer = { commit() {} }

function parse(order) {
  if (order.endsWith("3"))
    throw new RangeError("bad order") // raises
  else return order
}

async function work(order) {
  try {
    parse(order)
  } catch (error) { // swallows
    console.error(error.stack.split("\n").slice(0, 3).join("\n"))
  }
  await Promise.resolve().catch(() => {}) // never
  consumer.commit() // commits
}

function crash() {
  try {
    parse("3")
  } catch { // rethrows
    throw new Error("again")
  }
}

// The function that it returns needs only the id.
async function remember(id) {
  const document = {}
  consumer.commit()
  {
    consumer.commit() // this id has no value yet
    const id = 0
  }
  return [new WeakRef(document), () => (consumer.commit(id, { document: 1 }))]
}

async function call() {
  await new Promise((done) => setTimeout(done, 2000))
  await fetch("http://store:8080/before")
  try {
    await fetch("http://store:8080/within") // guarded
  } catch (error) { // guards
    console.error(error)
  }
}

async function main() {
  const [weak, later] = await remember(1)
  await new Promise((done) => setTimeout(done))
  gc()
  console.log(weak.deref(), later(), String(later))
  console.log(String(parse), process.title)
  await (async () => { crash() })().then(null, (e) => console.log(e.message))
  outer: for (let i = 0; i < 5000; i++)
    switch (i) {
      default:
        try {
          throw 1
        } catch { // often
          continue outer
        }
    }
  if (process.argv[2] === "call") await call()
  if (process.argv[2] === "end") {
    await work("rec-3")
    crash()
  }
  setInterval(() => {}, 1000)
  for (let n = 0; n < 8; n++) {
    await work(`rec-${n}`)
    console.log("done", n)
    await new Promise((done) => setTimeout(done, 1000))
  }
  await new Promise(() => {}) // hangs
}

main()
