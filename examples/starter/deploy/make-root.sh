#!/bin/sh
# Makes the root certificate for one computer's Caddy. The certificate is valid only for that computer's host name,
# and for no IP address.
set -eu

if [ $# -ne 2 ]; then
  echo "Usage: sh deploy/make-root.sh HOST DIRECTORY" >&2
  exit 2
fi
host=$1
directory=$2

if [ -e "$directory/root.crt" ]; then
  echo "$directory already has a root certificate. Keep it, because the tablets trust no other." >&2
  exit 1
fi

umask 077
mkdir -p "$directory"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 7300 -subj "/CN=Root for $host" \
  -addext "keyUsage=critical,keyCertSign" \
  -addext "nameConstraints=critical,permitted;DNS:$host,excluded;IP:0.0.0.0/0.0.0.0,excluded;IP:::/::" \
  -keyout "$directory/root.key" -out "$directory/root.crt"
