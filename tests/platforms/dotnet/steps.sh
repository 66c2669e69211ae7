# shellcheck shell=bash disable=SC2154
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1
if ! command -v dotnet >/dev/null; then
  step conda dotnet10 lib/dotnet/dotnet dotnet-sdk=10 || return
  export DOTNET_ROOT=$tools/dotnet10/lib/dotnet PATH=$tools/dotnet10/lib/dotnet:$PATH
fi

# The restore has a copy of the project, because it writes into the folder.
restored_dotnet() { cp -r examples/languages/dotnet "$scratch" && dotnet restore "$scratch/dotnet"; }
needs "the packages of the example from NuGet" restored_dotnet || return
