// dist is what the sources give, and the sources have no type errors.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';

const root = join(import.meta.dirname, '..');

it('has no type errors', () => {
  execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '--noEmit'], { cwd: root, stdio: 'pipe' });
});

it('builds what is committed', () => {
  const dir = mkdtempSync(join(tmpdir(), 'pages-'));
  try {
    execFileSync(process.execPath, ['build.mjs', '--out', dir], { cwd: root, stdio: 'pipe' });
    for (const name of readdirSync(dir)) {
      assert.ok(readFileSync(join(dir, name)).equals(readFileSync(join(root, 'dist', name))), `dist/${name} is out of date: npm run build`);
    }
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
