import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { roundTrip } from "./round-trip.mjs";

test("orders", async (t) => {
  const trial = spawn("simrun", ["serve", "--listen=127.0.0.1:0", "--topic=orders"], { stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => trial.kill());
  await roundTrip(String(await once(trial.stdout, "data")).trim().split(" ")[1]);
});
