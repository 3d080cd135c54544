package io.hearsay.kotlin

import io.hearsay.Codec
import io.hearsay.GenericType

/** Without the Kotlin module, Jackson decodes every value of this class to the defaults. */
data class Settings(val isEnabled: Boolean = false, val percent: Int = 0)

data class Flag(val name: String, val isOn: Boolean)

/** By default, Jackson 2 writes this property as `xcoord`, and then ignores it when it reads. */
data class Point(val xCoord: Int = 0)

enum class Color { RED }

fun flagsCodec(): Codec<List<Flag>> = Codec.json(object : GenericType<List<Flag>>() {})
