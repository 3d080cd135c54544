<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<module name="Checker">
    <property name="charset" value="UTF-8"/>
    <property name="severity" value="error"/>

    <module name="FileTabCharacter"/>
    <module name="NewlineAtEndOfFile"/>
    <module name="LineLength">
        <property name="max" value="120"/>
        <property name="ignorePattern" value="^(import|package) "/>
    </module>
    <module name="RegexpSingleline">
        <property name="format" value="\s+$"/>
        <property name="message" value="Trailing blanks."/>
    </module>
    <module name="RegexpMultiline">
        <property name="format" value="\n\n\n"/>
        <property name="message" value="More than one empty line."/>
    </module>
    <module name="RegexpMultiline">
        <!-- The condition may contain three levels of parentheses. -->
        <property name="format"
            value="\n +([\w.\[\]]+) =\s(?:[^;{()?]++|\((?:[^()]++|\((?:[^()]++|\([^()]*+\))*+\))*+\))*+\?\s+(\1\s+:|[^;]*?:\s+\1;)"/>
        <property name="message" value="Use if instead of a conditional that can assign a variable to itself."/>
    </module>
    <!-- Tests do not require Javadoc. -->
    <module name="SuppressionSingleFilter">
        <property name="checks" value="MissingJavadoc|JavadocMethod"/>
        <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    </module>

    <!-- Method Javadoc is only required in the public API. -->
    <module name="SuppressionSingleFilter">
        <property name="checks" value="MissingJavadocMethod|JavadocMethod"/>
        <property name="files"
            value="^(?!.*hearsay[\\/](aeron[\\/])?\w+\.java$)"/>
    </module>

    <module name="TreeWalker">
        <!-- 4 spaces, braces on their own line. -->
        <module name="Indentation">
            <property name="basicOffset" value="4"/>
            <property name="braceAdjustment" value="0"/>
            <property name="caseIndent" value="4"/>
            <property name="throwsIndent" value="4"/>
            <property name="lineWrappingIndentation" value="4"/>
            <property name="arrayInitIndent" value="4"/>
        </module>
        <module name="LeftCurly">
            <property name="option" value="nl"/>
            <property name="tokens" value="ANNOTATION_DEF,CLASS_DEF,CTOR_DEF,COMPACT_CTOR_DEF,ENUM_DEF,INTERFACE_DEF,
                LITERAL_CATCH,LITERAL_DO,LITERAL_ELSE,LITERAL_FINALLY,LITERAL_FOR,LITERAL_IF,LITERAL_SWITCH,
                LITERAL_SYNCHRONIZED,LITERAL_TRY,LITERAL_WHILE,METHOD_DEF,RECORD_DEF,STATIC_INIT"/>
        </module>
        <module name="RightCurly">
            <property name="option" value="alone"/>
        </module>
        <module name="NeedBraces"/>
        <module name="WhitespaceAround">
            <property name="allowEmptyConstructors" value="true"/>
            <property name="allowEmptyMethods" value="true"/>
            <property name="allowEmptyTypes" value="true"/>
            <property name="allowEmptyLambdas" value="true"/>
            <property name="tokens" value="ASSIGN,BAND,BAND_ASSIGN,BOR,BOR_ASSIGN,BSR,BSR_ASSIGN,BXOR,BXOR_ASSIGN,COLON,
                DIV,DIV_ASSIGN,EQUAL,GE,GT,LAMBDA,LAND,LE,LITERAL_CATCH,LITERAL_DO,LITERAL_ELSE,LITERAL_FINALLY,
                LITERAL_FOR,LITERAL_IF,LITERAL_RETURN,LITERAL_SWITCH,LITERAL_SYNCHRONIZED,LITERAL_TRY,LITERAL_WHILE,
                LOR,LT,MINUS,MINUS_ASSIGN,MOD,MOD_ASSIGN,NOT_EQUAL,PLUS,PLUS_ASSIGN,QUESTION,SL,SL_ASSIGN,SR,
                SR_ASSIGN,STAR,STAR_ASSIGN,TYPE_EXTENSION_AND"/>
        </module>
        <module name="WhitespaceAfter">
            <property name="tokens" value="COMMA,SEMI"/>
        </module>
        <module name="NoWhitespaceAfter">
            <property name="tokens" value="BNOT,DEC,DOT,INC,LNOT,TYPECAST,UNARY_MINUS,UNARY_PLUS"/>
        </module>
        <module name="NoWhitespaceBefore"/>
        <module name="GenericWhitespace"/>
        <module name="MethodParamPad"/>
        <module name="ParenPad"/>
        <module name="SingleSpaceSeparator"/>
        <module name="OneStatementPerLine"/>
        <module name="MultipleVariableDeclarations"/>
        <module name="ArrayTypeStyle"/>
        <module name="UpperEll"/>
        <module name="ModifierOrder"/>

        <!-- Imports. -->
        <module name="AvoidStarImport"/>
        <module name="RedundantImport"/>
        <module name="UnusedImports"/>

        <!-- Final locals and parameters. -->
        <module name="FinalLocalVariable">
            <property name="tokens" value="VARIABLE_DEF,PARAMETER_DEF"/>
            <property name="validateEnhancedForLoopVariable" value="true"/>
        </module>
        <module name="FinalParameters">
            <property name="tokens" value="METHOD_DEF,CTOR_DEF,LITERAL_CATCH,FOR_EACH_CLAUSE"/>
        </module>
        <module name="FinalClass"/>
        <module name="HideUtilityClassConstructor"/>

        <!-- Only detects methods that inherit their Javadoc. -->
        <module name="MissingOverride"/>

        <!-- Decisions are written as statements. A block within a conditional, such as a lambda's, starts anew. -->
        <module name="MatchXpath">
            <property name="query" value="//QUESTION[ancestor::*[self::QUESTION or self::SLIST][1][self::QUESTION]]"/>
            <message key="matchxpath.match" value="Use if or switch instead of nested conditional operators."/>
        </module>

        <module name="EmptyStatement"/>
        <module name="EqualsHashCode"/>
        <module name="StringLiteralEquality"/>
        <module name="MissingJavadocType">
            <property name="scope" value="public"/>
        </module>
        <module name="MissingJavadocMethod">
            <property name="scope" value="public"/>
        </module>
        <module name="JavadocMethod">
            <property name="accessModifiers" value="public"/>
            <!-- A tag may be omitted if the description already covers the parameter or result. -->
            <property name="allowMissingParamTags" value="true"/>
            <property name="allowMissingReturnTag" value="true"/>
        </module>
    </module>
</module>
