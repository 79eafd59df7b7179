#!/bin/bash
# The first process of the node's namespaces: set up mounts and the network, then wait for the end
# of standard input. Arguments: the node's address, then further addresses of the same interface.
set -euo pipefail
if [ $$ != 1 ] || grep -qE '^ *0 +0 ' /proc/self/uid_map; then
    echo "refusing to run outside the node's PID and user namespaces" >&2
    exit 1
fi

for folder in /run /var/lib /var/log; do
    mount -t tmpfs -o mode=755 tmpfs $folder
done

# A new sysfs shows this network namespace. The machine's cgroups are put back in it, read-only.
for hierarchy in $(findmnt --submounts --list --noheadings --output TARGET /sys/fs/cgroup); do
    mount -o remount,bind,ro "$hierarchy"
done
mkdir /run/cgroup
mount --rbind /sys/fs/cgroup /run/cgroup
mount -t sysfs -o ro sysfs /sys
mount --move /run/cgroup /sys/fs/cgroup

echo "nameserver $1" > /run/resolv.conf
mount --bind /run/resolv.conf /etc/resolv.conf
mount --make-rshared /

# The default route ends at a veth pair that leads nowhere.
hostname node
ip link add uplink type veth peer name nowhere
for address; do
    ip address add "$address/24" dev uplink
done
for link in lo uplink nowhere; do
    ip link set $link up
done
ip route add default dev uplink
sysctl -qw net.ipv4.ip_forward=1 # applies only to this network namespace

echo ready
exec catatonit -- cat
