package detruntime

// networkEdits let the functions of package net use the simulated network of a bubble, because many libraries have no
// option for a dialler. See _src/net and process.Network.
var networkEdits = []edit{
	{
		file:   "net/dial.go",
		why:    "DialContext: dials of simulated hosts; the context has the timeout of the dialler by now",
		anchor: "\t// Shadow the nettrace (if any) during resolve",
		before: "\tif c, simulated, err := detDial(ctx, network, address); simulated {\n\t\treturn c, err\n\t}\n\n",
	},
	{
		file:   "net/dial.go",
		why:    "a process listens on its simulated machine",
		anchor: "func (lc *ListenConfig) Listen(ctx context.Context, network, address string) (Listener, error) {\n",
		after:  "\tif l, simulated, err := detListen(network, address); simulated {\n\t\treturn l, err\n\t}\n",
	},
	{
		file:   "net/ipsock_posix.go",
		why:    "internetSocket: no real socket connects to the address of a simulated host",
		anchor: "\tfamily, ipv6only := favoriteAddrFamily(net, laddr, raddr, mode)\n",
		before: "\tif err := detCheckReal(raddr); err != nil {\n\t\treturn nil, err\n\t}\n",
	},
	{
		file:   "net/lookup.go",
		why:    "LookupHost: names of simulated hosts",
		anchor: "\treturn r.lookupHost(ctx, host)\n",
		before: "\tif addrs := detLookupHost(host); addrs != nil {\n\t\treturn addrs, nil\n\t}\n",
	},
	{
		file:   "net/lookup.go",
		why:    "lookupIPAddr: names of simulated hosts, before processes can share a lookup",
		anchor: "\ttrace, _ := ctx.Value(nettrace.TraceKey{}).(*nettrace.Trace)\n",
		before: "\tif addrs := detLookupIP(host); addrs != nil {\n\t\treturn addrs, nil\n\t}\n",
	},
	{
		file:   "net/lookup.go",
		why:    "LookupAddr: sarama can look for the canonical names of brokers",
		anchor: "\tnames, err := r.lookupAddr(ctx, addr)\n",
		before: "\tif name := detLookupAddr(addr); name != \"\" {\n\t\treturn []string{name}, nil\n\t}\n",
	},
	{
		file:   "net/lookup.go",
		why:    "gRPC looks for the config of a host before it dials",
		anchor: "func (r *Resolver) LookupTXT(ctx context.Context, name string) ([]string, error) {\n",
		after:  "\tif detHasNoRecords(name) {\n\t\treturn nil, newDNSError(errNoSuchHost, name, \"\")\n\t}\n",
	},
	{
		file:   "net/http/transport.go",
		why:    "each process has its own connections of the default transport",
		anchor: "func (t *Transport) roundTrip(req *Request) (_ *Response, err error) {\n",
		after:  "\tt = t.detFor(req)\n",
	},
	{
		file:   "net/http/transport.go",
		why:    "the request is in the transport of the process",
		anchor: "func (t *Transport) CancelRequest(req *Request) {\n",
		after:  "\tt = t.detFor(req)\n",
	},
	{
		file:   "net/http/transport.go",
		why:    "a process closes only its own connections",
		anchor: "func (t *Transport) CloseIdleConnections() {\n",
		after:  "\tt = t.detOwn()\n",
	},
	{
		file:   "net/http/transport.go",
		why:    "a real proxy cannot reach simulated hosts",
		anchor: "\treturn envProxyFunc()(req.URL)\n",
		text:   "\treturn detProxy(req.URL)\n",
	},
}
