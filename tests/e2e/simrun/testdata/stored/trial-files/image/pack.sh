# Writes image.tar, an image with the shell of this computer, in the format of docker save.
set -e
tar -chf layer.tar /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') 2>/dev/null
sum=$(sha256sum layer.tar | cut -d ' ' -f 1)
case $(uname -m) in aarch64) arch=arm64 ;; *) arch=amd64 ;; esac
echo '{"os": "linux", "architecture": "'$arch'", "config": {"Env": ["OF_IMAGE=1"]}, "rootfs": {"type": "layers", "diff_ids": ["sha256:'$sum'"]}}' >config.json
echo '[{"Config": "config.json", "RepoTags": ["job:1"], "Layers": ["layer.tar"]}]' >manifest.json
tar -cf image.tar manifest.json config.json layer.tar
