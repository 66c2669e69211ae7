// The worker of the live page: it starts the simulator and hands messages on. wasm_exec.js of Go is before this text.
const waiting = [];
const run = (text) => {
  const wrong = self.trialCommand(text);
  if (wrong) throw new Error(wrong);
};
onmessage = (e) => { if (self.trialCommand) run(e.data); else waiting.push(e.data); };
const go = new Go();
(async () => {
  const response = await fetch('session.wasm.gz');
  if (!response.ok) throw new Error('session.wasm.gz: ' + response.status);
  // Some servers say that the file is compressed, and the browser has unpacked it already.
  const unpacked = response.headers.get('Content-Encoding') ? response.body : response.body.pipeThrough(new DecompressionStream('gzip'));
  const code = new Response(unpacked, { headers: { 'Content-Type': 'application/wasm' } });
  const { instance } = await WebAssembly.instantiateStreaming(code, go.importObject);
  go.run(instance);
  for (const text of waiting.splice(0)) run(text);
})().catch((e) => setTimeout(() => { throw e; })); // so that the page gets the error
