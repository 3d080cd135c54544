#!/bin/sh
# Runs a command with the restrictions of deploy/kubernetes.yaml: UID and GID 10001 without a passwd entry, a read-only
# root file system, a 64 MiB /dev/shm, no capabilities, and the key mounted like a Kubernetes secret.
# Run as root in a new mount namespace: unshare --mount pod.sh ROOT JAVA_HOME JAR KEY COMMAND …
set -eu
root=$1 java=$2 jar=$3 key=$4
shift 4

mount -t tmpfs -o mode=755 tmpfs "$root"
cd "$root"
mkdir -p -m 755 app dev dev/shm etc java keys proc usr
mkdir -m 1777 tmp
cp "$jar" app/hearsay.jar
chmod 644 app/hearsay.jar
for directory in bin lib lib32 lib64 libx32 sbin; do
    if [ -L "/$directory" ]; then
        cp -P "/$directory" .
    elif [ -d "/$directory" ]; then
        mkdir "$directory"
        mount --bind "/$directory" "$directory"
    fi
done
mount --rbind /proc proc
mount --bind /usr usr
mount --bind /etc etc
mount --bind "$java" java
for device in null random urandom zero; do
    touch "dev/$device"
    mount --bind "/dev/$device" "dev/$device"
done
mount -t tmpfs -o size=64m,mode=2777,gid=10001 tmpfs dev/shm

mount -t tmpfs -o mode=3777,gid=10001 tmpfs keys
mkdir -m 2755 keys/..2026
cp "$key" keys/..2026/cluster.key
chown 0:10001 keys/..2026/cluster.key
chmod 440 keys/..2026/cluster.key
ln -s ..2026 keys/..data
ln -s ..data/cluster.key keys/cluster.key

for directory in keys usr etc java; do
    mount -o remount,bind,ro "$directory"
done
mount -o remount,ro "$root"
exec env -i PATH=/java/bin:/usr/bin:/usr/sbin KUBERNETES_SERVICE_HOST=10.96.0.1 chroot . setpriv \
    --reuid=10001 --regid=10001 --groups=10001 --no-new-privs --inh-caps=-all --bounding-set=-all -- "$@"
