package io.fluxkeeper.samples.kotlin

import io.fluxkeeper.client.ObserveSpec
import io.fluxkeeper.client.TreeEvent
import io.fluxkeeper.client.recipe.leader.Election
import io.fluxkeeper.core.znode.Stat
import io.fluxkeeper.testing.FluxkeeperExtension
import kotlin.reflect.typeOf
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Job
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.filterIsInstance
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.job
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactive.asFlow
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertNull
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.extension.RegisterExtension

@Timeout(120)
class CoroutinesTest {
    companion object {
        @JvmField
        @RegisterExtension
        val fluxkeeper = FluxkeeperExtension.peers(1)
    }

    @Test
    fun `calls suspend and observations are flows`() = runBlocking {
        val client = fluxkeeper.client()
        val greeting = client.at("/greeting")
        assertNull(greeting.text().awaitSingleOrNull())

        greeting.put("hello").awaitSingle()

        val events = client.observe(ObserveSpec.znode("/greeting").includingData().untilExact()).asFlow()
        assertEquals(listOf("hello"), events.filterIsInstance<TreeEvent.Present>().map { it.text() }.toList())
    }

    @Test
    fun `the compiler knows what can be null`() = runBlocking {
        val znode = fluxkeeper.client().at("/empty").create(null).awaitSingle()

        assertEquals(typeOf<ByteArray?>(), staticType(znode.data))
        assertEquals(typeOf<Stat>(), staticType(znode.stat))
    }

    @Test
    fun `a leader's coroutine is cancelled with its session`() = runBlocking {
        val client = fluxkeeper.client()
        val firstTerm = CompletableDeferred<Job>()
        val candidate = launch {
            Election.of("/office").lead(client) {
                mono<Unit> {
                    firstTerm.complete(coroutineContext.job)
                    awaitCancellation()
                }
            }.asFlow().collect()
        }
        val work = firstTerm.await()

        fluxkeeper.expireSession(client)

        work.join()
        assertTrue(candidate.isActive)
        candidate.cancel()
    }

    private inline fun <reified T> staticType(value: T) = typeOf<T>()
}
