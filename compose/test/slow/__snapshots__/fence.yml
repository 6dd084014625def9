a failed check of the fence names the requirements if nft reports an error:
  - "Error: Operation not supported. The fence requires Linux 5.4 and nftables on bridges"
a failed check of the fence does not blame the kernel if nft dies from a signal:
  - "Error: nft was ended by SIGSEGV. If this continues, check the host's free memory, and report the output of \"nft --version\" on the host"
