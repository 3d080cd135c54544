package io.hearsay.kotlin

import io.hearsay.Codec
import io.hearsay.GenericType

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

sealed interface Command

data object Stop : Command

fun profiles(): List<Profile> = listOf(Profile(UserId("a")), Profile(UserId("b"), listOf("x", "y"), "bee"))

enum class Color { RED }

fun flagsCodec(): Codec<List<Flag>> = Codec.json(object : GenericType<List<Flag>>() {})
