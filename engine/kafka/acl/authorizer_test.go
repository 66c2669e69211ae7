package acl

import (
	"testing"

	"trial/engine/kafka/control/image"
)

func TestHostsHaveTheFormOfJava(t *testing.T) {
	for address, want := range map[string]string{
		"127.0.0.1": "127.0.0.1", "::1": "0:0:0:0:0:0:0:1", "::ffff:10.0.0.1": "10.0.0.1", "2001:DB8::0a": "2001:db8:0:0:0:0:0:a",
		"fe80::1%eth0": "fe80:0:0:0:0:0:0:1%eth0", "n1": "n1",
	} {
		if got := Host(address); got != want {
			t.Errorf("Host(%q) = %q, want %q", address, got, want)
		}
	}
}

func TestTheHostOfAnEntryMayBeASubnet(t *testing.T) {
	for hosts, want := range map[[2]string]bool{
		{"10.1.2.3/16", "10.1.255.255"}: true, {"10.1.0.0/16", "10.2.0.0"}: false, {"fe80::/10", Host("fe80::1%eth0")}: true,
		{"0.0.0.0/0", Host("::1")}: false, {"0.0.0.0/0", "n1"}: false, {"n1/0", "10.0.0.1"}: false,
	} {
		if got := concerns(&image.AccessControlEntry{Principal: everyone, Host: hosts[0]}, Client{Host: hosts[1]}); got != want {
			t.Errorf("an entry for %s concerns %s: %v", hosts[0], hosts[1], got)
		}
	}
}
