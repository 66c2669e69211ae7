# shellcheck shell=bash disable=SC2154
# An emulated computer with Debian's kernel and programs. It has one processor and no network. The host is Debian on amd64.
# Packages are unpacked into $machine. Nothing is installed, and the state of the host's apt stays as it is.
# The caller sets arch, Debian's suite, and here: its folder with checks.sh. It runs in the root of the repository.
machine=${TRIAL_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/trial}/$suite-$arch
scratch=$(mktemp -d)
root=$scratch/root
trap 'rm -rf "$scratch"' EXIT

case $arch in
amd64) emulator_package=qemu-system-x86 emulator=qemu-system-x86_64 board=q35 console=ttyS0 ;;
arm64) emulator_package=qemu-system-arm emulator=qemu-system-aarch64 board=virt console=ttyAMA0 ;;
esac

# guest_sources prints the host's sources of Debian, with the suite of the guest.
guest_sources() {
  local own
  own=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016
  apt-get indextargets --no-release-info --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' |
    sed -nE "s/ $own(-security)? main$/ $suite\1 main/p" | sort -u
}

# private_apt runs the apt command $2 for $1, which is host or guest. For the host it knows the installed packages.
private_apt() {
  local state=$machine/apt-$1 options=(-o Dir::State::status=/var/lib/dpkg/status -o DPkg::Lock::Timeout=600)
  mkdir -p "$state"/{lists,archives}/partial
  if [ "$1" = guest ]; then
    guest_sources >"$state/sources.list"
    options=(-o Dir::State::status=/dev/null -o APT::Architecture="$arch" -o APT::Architectures="$arch"
      -o Dir::Etc::SourceList="$state/sources.list" -o Dir::Etc::SourceParts=/dev/null)
  fi
  # This file comes before the host's configuration, and drops its hooks, which would clean the host's cache.
  apt-config dump | grep -v -- '-Invoke' >"$state/apt.conf"
  echo 'Dir::Etc::Parts "/dev/null";' >>"$state/apt.conf"
  APT_CONFIG=$state/apt.conf "$2" -q -o Dir::State="$state" -o Dir::Cache="$state" -o APT::Sandbox::User="$(id -un)" "${options[@]}" "${@:3}"
}

# unpack unpacks packages for the host or the guest, with those that they need, into the folder $1 of $machine.
unpack() {
  local to=$machine/$1 package
  [ "$(cat "$to.packages" 2>/dev/null)" != "${*:2}" ] || return 0
  private_apt "$1" apt-get -q update
  private_apt "$1" apt-get clean
  private_apt "$1" apt-get -q install --download-only --reinstall --no-install-recommends "${@:2}"
  rm -rf "$to"
  mkdir -p "$to"/usr/{bin,sbin,lib,lib64}
  ln -s usr/{bin,sbin,lib,lib64} "$to"
  for package in "$machine/apt-$1"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x -C "$to" --keep-directory-symlink --exclude=./usr/share/{doc,man,locale}
  done
  echo "${*:2}" >"$to.packages"
}

# get_machine gets the emulator, the programs that init needs, and the packages that the arguments name.
get_machine() {
  unpack host "$emulator_package"
  unpack guest bash dash coreutils util-linux mount libc-bin grep sed busybox-static netbase "$@"
}

# get_kernel unpacks the kernel of the meta-package $2 into the folder $1 of $machine.
get_kernel() (
  [ ! -d "$machine/$1/boot" ] || return 0
  mkdir -p "$machine/$1"
  cd "$machine/$1"
  private_apt guest apt-get -q download "$(private_apt guest apt-cache depends "$2" | awk '/Depends: linux-image/ { print $2 }')"
  dpkg-deb -x ./*.deb .
  rm ./*.deb
)

# new_root makes the folder $root with the files of the computer. The caller adds its own to /work in it.
new_root() {
  mkdir -p "$root"/{proc,sys,dev,run,root,work,tmp,var/tmp}
  cp -a "$machine/guest/." "$root"
  chmod 1777 "$root"/{tmp,var/tmp}
  echo 'root:x:0:0::/root:/bin/sh' >"$root/etc/passwd"
  echo 'root:x:0:' >"$root/etc/group"
  echo '127.0.0.1 localhost' >"$root/etc/hosts"
  cp tests/internal/machine/init "$root"
}

guest_go() { GOARCH=$arch CGO_ENABLED=0 go "$@"; }

# add_trial puts the checks, simrun and Trial's image into $root/work. The arguments are flags for the image.
add_trial() {
  guest_go build -o "$root/work/bin/" ./cmd/simrun
  guest_go -C tools/image build -o "$scratch/$arch/" ./toolbox
  cp "$root/work/bin/simrun" "$scratch/$arch"
  go -C tools/image run . -o "$scratch/image" -platforms "linux/$arch" -built "$scratch" "$@"
  cp "$scratch/image/trial-linux-$arch.tar" tests/internal/machine/check "$here/checks.sh" "$root/work"
}

# add_base adds an image of BusyBox with the tag $1. Its layer is not compressed, so in Docker's containerd store a build on it has
# layers with different compressions.
add_base() (
  mkdir -p "$scratch"/base/layer/{bin,tmp}
  cd "$scratch/base"
  cp "$machine/guest/bin/busybox" layer/bin
  for program in sh cmp grep nc sleep wget; do ln -s busybox "layer/bin/$program"; done
  tar -cf layer.tar -C layer bin tmp
  printf '{"os": "linux", "architecture": "%s", "config": {}, "history": [{}], "rootfs": {"type": "layers", "diff_ids": ["sha256:%.64s"]}}' \
    "$arch" "$(sha256sum layer.tar)" >config.json
  printf '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"]}]' "$1" >manifest.json
  tar -cf "$root/work/base.tar" manifest.json config.json layer.tar
)

# new_disk writes $root to a disk. The kernels have NVMe and ext4 built in, so they need no initramfs.
new_disk() {
  mke2fs -q -t ext4 -O ^has_journal,^metadata_csum -d "$root" "$root.disk" 4G >/dev/null
}

# boot starts the kernel $1 on the processor $2 with the disk, which does not change. The other arguments name checks.
# The console goes to the standard output and to $root.log. It fails unless all checks have passed.
boot() {
  local qemu=$machine/host/usr
  LD_LIBRARY_PATH=$qemu/lib/x86_64-linux-gnu QEMU_MODULE_DIR=$qemu/lib/x86_64-linux-gnu/qemu timeout --foreground 1h "$qemu/bin/$emulator" \
    -L "$qemu/share/qemu" -L "$qemu/share/seabios" -accel tcg -nodefaults -display none -serial stdio -nic none -no-reboot \
    -machine "$board" -cpu "$2" -smp 1 -m 4G -kernel "$machine/$1"/boot/vmlinuz-* \
    -drive "file=$root.disk,format=raw,if=none,id=disk,snapshot=on" -device nvme,serial=1,drive=disk \
    -append "console=$console root=/dev/nvme0n1 rw rootwait quiet panic=-1 mitigations=off nokaslr cryptomgr.notests init_on_alloc=0 init=/init -- ${*:3}" \
    </dev/null | sed -u 's/\r$//' | tee "$root.log"
  grep -qx 'all checks have passed' "$root.log"
}
