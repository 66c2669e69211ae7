package pack

// Platform is a system and a processor, with the names that each tool has for them.
type Platform struct {
	OS, Arch string // GOOS and GOARCH

	wheel              string // tags, with dots between them
	npmOS, npmCPU      string
	mavenOS, mavenArch string // the first is an element of a profile's activation
	runner             string // GitHub's RUNNER_OS and RUNNER_ARCH
}

// Platforms are all for which a release can be built. Its programs for Linux are static, so any C library will do.
var Platforms = []Platform{
	{"linux", "amd64", "manylinux_2_17_x86_64.musllinux_1_1_x86_64", "linux", "x64", "<name>linux</name>", "amd64", "Linux-X64"},
	{"linux", "arm64", "manylinux_2_17_aarch64.musllinux_1_1_aarch64", "linux", "arm64", "<name>linux</name>", "aarch64", "Linux-ARM64"},
	{"darwin", "amd64", "macosx_12_0_x86_64", "darwin", "x64", "<family>mac</family>", "x86_64", "macOS-X64"},
	{"darwin", "arm64", "macosx_12_0_arm64", "darwin", "arm64", "<family>mac</family>", "aarch64", "macOS-ARM64"},
	{"windows", "amd64", "win_amd64", "win32", "x64", "<family>windows</family>", "amd64", "Windows-X64"},
	{"windows", "arm64", "win_arm64", "win32", "arm64", "<family>windows</family>", "aarch64", "Windows-ARM64"},
}

// String returns GOOS/GOARCH.
func (p Platform) String() string { return p.OS + "/" + p.Arch }

// id returns the platform as a part of a name.
func (p Platform) id() string { return p.OS + "-" + p.Arch }
