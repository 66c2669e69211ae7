# shellcheck shell=bash
# Trial on an emulated arm64 computer. Run it after a change of sim/linux/supervisor, or of replays on another processor.
step debian mke2fs e2fsprogs || return
step tests/platforms/arm64/run
