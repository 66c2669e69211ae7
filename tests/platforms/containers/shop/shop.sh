# shellcheck shell=sh
# A web shop with a mistake: an accepted order is only in memory until it is shipped, two seconds later.
[ $# = 1 ] || exec nc -ll -p 8000 -e sh "$0" request 3>&1
read -r _ order _
while read -r header && [ ${#header} -gt 1 ]; do :; done
printf 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n'
sleep 2
echo "shipped ${order#/}" >&3
