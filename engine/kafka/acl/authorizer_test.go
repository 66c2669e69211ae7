package acl

import "testing"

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
