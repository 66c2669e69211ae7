volatile long n;

void main() throws InterruptedException {
    Thread.startVirtualThread(() -> {
        while (true) n = 31 * n + 7;
    }).join();
}
