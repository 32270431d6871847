package io.fluxkeeper.testing.simulated;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/** Allocates unpooled heap buffers without leak detection, because a killed process never releases its buffers. */
final class HeapBuffers extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
        return new UnpooledHeapByteBuf(this, capacity, capacityMax);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
        return newHeapBuffer(capacity, capacityMax);
    }

    @Override
    public CompositeByteBuf compositeHeapBuffer(int componentsMax) {
        return new CompositeByteBuf(this, false, componentsMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}
