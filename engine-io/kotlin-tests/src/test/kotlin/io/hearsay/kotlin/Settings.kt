package io.hearsay.kotlin

import io.hearsay.Codec
import io.hearsay.GenericType
import java.util.concurrent.atomic.AtomicInteger

/** Without the Kotlin module, Jackson decodes every value of this class to the defaults. */
data class Settings(val isEnabled: Boolean = false, val percent: Int = 0)

data class Flag(val name: String, val isOn: Boolean)

/** By default, Jackson 2 writes this property as `xcoord`, and then ignores it when it reads. */
data class Point(val xCoord: Int = 0)

@JvmInline
value class UserId(val text: String)

/** Has a value class, a lazy property and a computed property. */
data class Profile(val id: UserId, val tags: List<String> = emptyList(), val nickname: String? = null) {
    val summary: String by lazy { tags.joinToString() }
    val isAnonymous: Boolean get() = nickname == null
}

class Meter(val name: String) {
    private var count = 0

    fun hit() = ++count
}

/** Counts its instances, and thus the times that its owner is decoded. */
class Probe {
    init {
        count.incrementAndGet()
    }

    companion object {
        @JvmField
        val count = AtomicInteger()
    }
}

data class Account(val flag: Flag, val tags: List<String> = emptyList(), val note: String? = null, val probe: Probe) {
    var owner: String = "nobody"
}

class Volume(level: Int) {
    val level = level / 2
}

fun unsortedKeys(): Map<String, Int> = hashMapOf("a" to 1).withDefault { 0 }

fun sortedKeys(): Map<String, Int> = sortedMapOf(String.CASE_INSENSITIVE_ORDER, "a" to 1).withDefault { 0 }

sealed interface Command

data object Stop : Command

fun profiles(): List<Profile> = listOf(Profile(UserId("a")), Profile(UserId("b"), listOf("x", "y"), "bee"))

enum class Color { RED }

fun flagsCodec(): Codec<List<Flag>> = Codec.json(object : GenericType<List<Flag>>() {})
